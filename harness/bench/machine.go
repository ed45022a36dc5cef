package bench

import (
	"cmp"
	"fmt"
	"runtime"
)

// Machine describes the machine on which a measurement ran.
type Machine struct {
	Go         string `json:"go"`
	OS         string `json:"os"`
	Arch       string `json:"arch"`
	CPU        string `json:"cpu"` // the model's name, or "" if the system does not say
	CPUs       int    `json:"cpus"`
	GOMAXPROCS int    `json:"gomaxprocs"`
}

func thisMachine() Machine {
	return Machine{
		Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		CPU: cpuName(), CPUs: runtime.NumCPU(), GOMAXPROCS: runtime.GOMAXPROCS(0),
	}
}

// String describes the machine in one line.
func (m Machine) String() string {
	return fmt.Sprintf("%s, %d CPUs, GOMAXPROCS %d, %s %s/%s", cmp.Or(m.CPU, "unknown CPU"), m.CPUs, m.GOMAXPROCS, m.Go, m.OS, m.Arch)
}
