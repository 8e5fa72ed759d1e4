package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/failsafe-go/failsafe-go"
)

func proof() {
	start := time.Now()
	failsafe.Run(func() error { return errors.New("down") }, policy)
	took := time.Since(start).Seconds()
	fmt.Printf("%s: pauses of 0.3, 0.6 and 1 s took %.1f s\n", map[bool]string{true: "BUG", false: "OK"}[took < 1.8], took)
}
