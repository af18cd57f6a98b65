module koperator.dev/koperator/test/cluster/programs/pause

go 1.27.0

toolchain go1.27.5
