package main

import "os"

func main() {
	must(os.Chdir(env("DIR")))
	lockDir()
	n := NewNode()
	serve(n.Execute)
}
