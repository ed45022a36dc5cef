package main

import "os"

func main() {
	must(os.Chdir(env("DIR")))
	n := NewNode()
	serve(n.Execute)
}
