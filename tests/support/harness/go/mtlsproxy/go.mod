module mtlsproxy

go 1.22
