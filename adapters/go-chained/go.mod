module replica

go 1.26
