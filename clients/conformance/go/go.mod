module verdigris.dev/clients/conformance/driver

go 1.27

require verdigris.dev/clients/go v0.0.0

replace verdigris.dev/clients/go => ../../go
