// Package cmdline answers: what do all verbs share? Flags, exit statuses, and the place for their files.
package cmdline
