package memdisk

import (
	"encoding/binary"
	"hash/crc64"
)

// Hash returns a checksum of everything done to the disk.
func (d *Disk) Hash() uint64 { return crc64.Update(d.hash, table, d.unhashed) }

var table = crc64.MakeTable(crc64.ECMA)

// mixOp adds an operation to the hash. A CRC is much faster for a few long pieces
// than for many short ones, so they are collected first.
func (d *Disk) mixOp(op Op) {
	if len(d.unhashed) > 4<<10 {
		d.hash, d.unhashed = d.Hash(), d.unhashed[:0]
	}
	b := d.unhashed
	for _, text := range []string{string(op.Kind), op.Name, op.To, string(op.Fault)} {
		b = append(append(b, text...), 0)
	}
	d.unhashed = binary.AppendVarint(binary.AppendVarint(b, op.Off), int64(op.Size))
}
