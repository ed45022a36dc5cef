module zeyrho/exercises/real-systems

go 1.27.0

require (
	github.com/gomodule/redigo v1.9.3
	github.com/lib/pq v1.12.3
	github.com/stretchr/testify v1.12.1
)

require go.yaml.in/yaml/v3 v3.0.6 // indirect
