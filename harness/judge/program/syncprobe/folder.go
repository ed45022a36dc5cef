package syncprobe

import (
	"errors"
	"os"
)

// ErrSharedFolder says why the calls to the disk cannot be recorded in a folder that ForgetsRemovedFiles.
var ErrSharedFolder = errors.New("the file system that holds your store's data forgets an open file once its name is gone, " +
	"as shared folders such as WSL2's /mnt/c do. Keep the data elsewhere: add DATA=/tmp, or give try the flag -dir /tmp")

// ForgetsRemovedFiles reports whether an open file in dir is seen to become unusable when it is removed.
func ForgetsRemovedFiles(dir string) bool {
	f, err := os.CreateTemp(dir, "probe")
	if err != nil {
		return false
	}
	defer f.Close()
	if os.Remove(f.Name()) != nil {
		return false
	}
	_, err = f.Stat()
	return err != nil
}
