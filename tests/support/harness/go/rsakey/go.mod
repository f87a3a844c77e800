module rsakey

go 1.27
