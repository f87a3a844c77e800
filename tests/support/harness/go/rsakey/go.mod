module rsakey

go 1.22
