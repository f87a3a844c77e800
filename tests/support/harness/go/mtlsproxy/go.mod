module mtlsproxy

go 1.27
