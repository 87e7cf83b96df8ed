// Generates vault-shamir.json: test vectors from the shamir package of HashiCorp Vault itself.
//
// Splits secrets of several lengths and schemes, and combines the lists of shares in ours.json, which were made
// by this library or are wrong on purpose. See README.md for how to run it.
package main

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"

	"github.com/hashicorp/vault/shamir"
)

type split struct {
	Shares    int      `json:"shares"`
	Threshold int      `json:"threshold"`
	Secret    string   `json:"secret"`
	Parts     []string `json:"parts"`
}

type combined struct {
	Name   string   `json:"name"`
	Parts  []string `json:"parts"`
	Secret string   `json:"secret,omitempty"`
	Error  string   `json:"error,omitempty"`
}

type output struct {
	Provenance string     `json:"provenance"`
	Module     string     `json:"module"`
	Go         string     `json:"go"`
	Splits     []split    `json:"splits"`
	Combined   []combined `json:"combined"`
}

func main() {
	result := output{
		Provenance: "written by test/unit/shamir/vectors/gen.go, which calls shamir.Split and shamir.Combine of github.com/hashicorp/vault/shamir",
		Module:     module(),
		Go:         runtime.Version(),
	}
	for _, scheme := range [][2]int{{2, 2}, {3, 2}, {5, 3}, {7, 4}, {10, 10}, {20, 11}, {255, 2}, {255, 128}, {255, 255}} {
		lengths := []int{1, 16, 32, 33, 100}
		if scheme[0] == 255 {
			lengths = []int{32}
		}
		for _, length := range lengths {
			secret := secretOf(scheme, length)
			parts, err := shamir.Split(secret, scheme[0], scheme[1])
			if err != nil {
				panic(err)
			}
			result.Splits = append(result.Splits, split{scheme[0], scheme[1], hex.EncodeToString(secret), toHex(parts)})
		}
	}
	var inputs []combined
	text, err := os.ReadFile(os.Args[1])
	if err != nil {
		panic(err)
	}
	if err := json.Unmarshal(text, &inputs); err != nil {
		panic(err)
	}
	for _, input := range inputs {
		secret, err := shamir.Combine(fromHex(input.Parts))
		entry := combined{Name: input.Name, Parts: input.Parts, Secret: hex.EncodeToString(secret)}
		if err != nil {
			entry.Error = err.Error()
		}
		result.Combined = append(result.Combined, entry)
	}
	encoder := json.NewEncoder(os.Stdout)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(result); err != nil {
		panic(err)
	}
}

// secretOf returns reproducible bytes: SHA-256 of a label and a counter.
func secretOf(scheme [2]int, length int) []byte {
	var secret []byte
	for block := 0; len(secret) < length; block++ {
		sum := sha256.Sum256([]byte(fmt.Sprintf("shamir vector %d/%d %d %d", scheme[0], scheme[1], length, block)))
		secret = append(secret, sum[:]...)
	}
	return secret[:length]
}

func module() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	for _, dependency := range info.Deps {
		if dependency.Path == "github.com/hashicorp/vault" {
			return dependency.Path + " " + dependency.Version + " " + dependency.Sum
		}
	}
	return "unknown"
}

func toHex(parts [][]byte) []string {
	texts := make([]string, len(parts))
	for i, part := range parts {
		texts[i] = hex.EncodeToString(part)
	}
	return texts
}

func fromHex(texts []string) [][]byte {
	parts := make([][]byte, len(texts))
	for i, text := range texts {
		part, err := hex.DecodeString(text)
		if err != nil {
			panic(err)
		}
		parts[i] = part
	}
	return parts
}
