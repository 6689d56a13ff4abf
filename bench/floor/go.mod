module odradek/bench/floor

go 1.27.0
