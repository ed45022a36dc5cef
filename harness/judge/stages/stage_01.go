package stages

import (
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
)

// stage01 returns the tests of stage 01, in the order of the verdict.
func stage01() Level {
	return Level{"a map", withoutRetries(helloTest(), baselineTest())}
}

func helloTest() Test {
	return Test{
		Name: "hello",
		Asks: "Does it speak the protocol?",
		Kind: Protocol, Ending: NoEnding, Run: func(r *rig.Run) { runProbes(r, cause.HelloChecker, (*prober).protocolProbes) }, Checkers: []check.Checker{check.Witness(cause.HelloChecker)},
		Traits: guide.Traits{Prerequisite: true},
	}
}

// baselineTest avoids keys with a slash: many frameworks take %2F for a slash, or refuse it.
func baselineTest() Test {
	return withEnding(NoEnding, fromCase(cases.Baseline("kä&6"), guide.Hints{}))
}
