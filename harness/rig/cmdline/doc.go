// Package cmdline holds what all verbs share: flags, exit statuses, and the folder for their output.
package cmdline
