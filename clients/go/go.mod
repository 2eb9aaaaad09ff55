module verdigris.dev/clients/go

go 1.27
