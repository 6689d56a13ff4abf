module odradek/bench/floor
go 1.26
