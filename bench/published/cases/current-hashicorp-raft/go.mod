module service

go 1.25

// raft-boltdb imports a package that is missing from the release of go-metrics that raft asks for.
replace github.com/hashicorp/go-metrics => github.com/hashicorp/go-metrics v0.5.4
