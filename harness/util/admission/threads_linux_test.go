package admission

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

func files(texts map[string]string) fstest.MapFS {
	root := fstest.MapFS{}
	for name, text := range texts {
		root[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return root
}

func TestOnlyTheUsersOwnThreadsCount(t *testing.T) {
	assert.Equal(t, 12, threadsOf(files(map[string]string{
		"proc/1/status":    "Name:\tinit\nUid:\t0\t0\t0\t0\nThreads:\t1\n",
		"proc/20/status":   "Name:\tstore\nUid:\t1000\t1000\t1000\t1000\nThreads:\t9\n",
		"proc/21/status":   "Name:\tsudo\nUid:\t1000\t0\t0\t0\nThreads:\t3\n",
		"proc/22/status":   "",
		"proc/self/status": "Name:\tstore\nUid:\t1000\t1000\t1000\t1000\nThreads:\t9\n",
	}), 1000))
}

func TestTheTightestCgroupCounts(t *testing.T) {
	for line, top := range map[string]string{"0::/a/b\n": "sys/fs/cgroup", "9:cpu:/\n8:pids:/a/b\n": "sys/fs/cgroup/pids"} {
		assert.Equal(t, 100, spareInCgroups(files(map[string]string{
			"proc/self/cgroup":      line,
			top + "/pids.max":       "1000\n",
			top + "/pids.current":   "900\n",
			top + "/a/pids.max":     "500\n",
			top + "/a/pids.current": "20\n",
			top + "/a/b/pids.max":   "max\n",
		})), line)
	}
	assert.Equal(t, unlimited, spareInCgroups(files(nil)))
}

func TestALimitOnProcessesMeansFewerJobsAndThenASentence(t *testing.T) {
	assert.Greater(t, jobsWithin(4096, threadsPerNode), 60)
	assert.Equal(t, 2, jobsWithin(128, threadsPerNode))
	assert.Equal(t, 1, jobsWithin(128, threadsPerTest))
	assert.NoError(t, checkThreads(128, 1))
	assert.ErrorContains(t, checkThreads(128, 5), "ulimit -u")
}
