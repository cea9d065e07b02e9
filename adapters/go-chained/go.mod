module replica

go 1.27
