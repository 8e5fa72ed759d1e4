// The journal has two copies, so that it survives damage to one.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
)

var (
	journals []*os.File
	// The server is never without power then, so it can take any bad record for damage.
	detectsDamage = os.Getenv("DETECTS_DAMAGE") != ""
)

func must(err error) {
	if err != nil {
		fmt.Println("fatal:", err)
		os.Exit(1)
	}
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	must(err)
	return text
}

func framed(record []byte) []byte {
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(record), record)
}

// The records up to the first that is torn or damaged.
func wholePart(text []byte) []byte {
	length := 0
	for _, line := range bytes.SplitAfter(text, []byte("\n")) {
		if len(line) < 10 || !bytes.Equal(line, framed(line[9:len(line)-1])) && !(breaks("detectsDamage") && json.Valid(line[9:])) {
			break
		}
		length += len(line)
	}
	return text[:length]
}

// Repairs the files, and returns their records. A crash leaves the copies at most one record apart.
func openJournal() (records [][]byte, wasDamaged bool) {
	paths := []string{"/data/journal"}
	if os.Getenv("MIRRORS") != "" {
		paths = append(paths, "/data/mirror")
	}
	var best []byte
	var wholes [][]byte
	for _, path := range paths {
		text, err := os.ReadFile(path)
		isRestarted = isRestarted || err == nil
		whole := wholePart(text)
		if len(whole) < len(text) && breaks("repairsTornWrites") {
			must(fmt.Errorf("the end of %s is torn", path))
		}
		// These three flaws go on without the rest of the file, or with a wrong record.
		if len(whole) < len(text) && detectsDamage && !breaks("lossPerBitFlip") && !breaks("keepsOffsets") && !breaks("detectsDamage") {
			must(fmt.Errorf("%s is damaged", path))
		}
		if wholes = append(wholes, whole); len(whole) > len(best) {
			best = whole
		}
	}
	for position, path := range paths {
		missing := best[len(wholes[position]):]
		wasDamaged = wasDamaged || bytes.Count(missing, []byte("\n")) > 1
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
		must(err)
		must(file.Truncate(int64(len(wholes[position]))))
		_, err = file.Write(missing)
		must(err)
		must(file.Sync())
		journals = append(journals, file)
	}
	folder, err := os.Open("/data")
	must(err)
	must(folder.Sync())
	for _, line := range bytes.SplitAfter(best, []byte("\n")) {
		if len(line) > 0 {
			records = append(records, line[9:])
		}
	}
	return records, wasDamaged
}

func save(record any) {
	line := framed(encode(record))
	for _, file := range journals {
		_, err := file.Write(line)
		must(err)
		if !breaks("survives") {
			must(file.Sync())
		}
	}
}
