// franz-go's registry client: main REGISTRY SUBJECT RECORD_IN_HEX.
//
// It finds the schema of a Protobuf record, takes it through the life of another subject, and prints
// the record with a header of its own making.
package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"log"
	"os"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"
)

func main() {
	ctx, subject := context.Background(), os.Args[2]
	client := must(sr.NewClient(sr.URLs(os.Args[1])))
	var header sr.ConfluentHeader
	id, rest, err := header.DecodeID(must(hex.DecodeString(os.Args[3])))
	indexes, payload, err := header.DecodeIndex(must(rest, err), 0)
	expect(err == nil, "message indexes")
	expect(slices.Contains(must(client.SubjectsByID(ctx, id)), subject), "the subject of the id")

	schema, other := must(client.SchemaByID(ctx, id)), subject+"-copy"
	created := must(client.CreateSchema(ctx, other, schema))
	expect(created.ID == id, "the same id for the same schema")
	expect(must(client.LookupSchema(ctx, other, schema)).Version == 1, "version 1")
	full := sr.SetCompatibility{Level: sr.CompatFull}
	expect(client.SetCompatibility(ctx, full, other)[0].Level == sr.CompatFull, "the level FULL")
	broken := sr.Schema{Type: sr.TypeProtobuf, Schema: "message Other {}"}
	expect(!must(client.CheckCompatibility(ctx, other, -1, broken)).Is, "an incompatibility")
	imported := schema.References[0]
	users := must(client.SchemaReferences(ctx, imported.Subject, imported.Version))
	expect(len(users) > 0, "users of the reference")
	must(client.DeleteSubject(ctx, other, sr.SoftDelete))
	must(client.DeleteSubject(ctx, other, sr.HardDelete))

	fmt.Printf("%x%x", must(header.AppendEncode(nil, created.ID, indexes)), payload)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func expect(holds bool, what string) {
	if !holds {
		log.Fatal("expected ", what)
	}
}
