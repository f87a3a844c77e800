// Command kafkaclient writes and reads records with Confluent's Go client. It answers each line of JSON with one line.
//
// The tests check that this file has the lines that `schema-registrar init` prints.
package main

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

const topic = "parcels"

// A job writes Value, or else reads Record with the deserializer that has the name Reader.
type job struct {
	URL       string
	Format    string
	Directory string
	ID        int
	Value     json.RawMessage
	Record    []byte
	Reader    string
	// Whether the reader resolves each record to the subject's latest version.
	Resolves bool
}

// parcel has the fields of all versions of the Avro and JSON schemas.
type parcel struct {
	ID  string `avro:"id" json:"id"`
	Fee *struct {
		Cents int     `avro:"cents" json:"cents"`
		Payer *string `avro:"payer" json:"payer,omitempty"`
		Unit  string  `avro:"unit" json:"unit"`
	} `avro:"fee" json:"fee,omitempty"`
	State    string  `avro:"state" json:"state,omitempty"`
	Count    int     `avro:"count" json:"count"`
	Note     *string `avro:"note" json:"note,omitempty"`
	Currency string  `avro:"currency" json:"currency,omitempty"`
}

var readers = map[string]serde.Deserializer{}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var next job
		check(input.Decode(&next))
		run := next.write
		if next.Reader != "" {
			run = next.read
		}
		if result, err := run(); err != nil {
			check(output.Encode(map[string]any{"error": err.Error()}))
		} else {
			check(output.Encode(map[string]any{"result": result}))
		}
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func (j job) write() (any, error) {
	serializer, err := newSerializer(j.client(), j.Format, j.ID)
	if err != nil {
		return nil, err
	}
	value := j.emptyValue()
	if message, ok := value.(proto.Message); ok {
		check(protojson.Unmarshal(j.Value, message))
	} else {
		check(json.Unmarshal(j.Value, value))
	}
	return serializer.Serialize(topic, value)
}

func (j job) read() (any, error) {
	if readers[j.Reader] == nil {
		deserializer, err := newDeserializer(j.client(), j.Format, j.Resolves)
		if err != nil {
			return nil, err
		}
		readers[j.Reader] = deserializer
	}
	value := j.emptyValue()
	if err := readers[j.Reader].DeserializeInto(topic, j.Record, value); err != nil {
		return nil, err
	}
	if message, ok := value.(proto.Message); ok {
		text, err := protojson.Marshal(message)
		return json.RawMessage(text), err
	}
	return value, nil
}

func (j job) client() schemaregistry.Client {
	client, err := schemaregistry.NewClient(schemaregistry.NewConfig(j.URL))
	check(err)
	return client
}

// emptyValue stands in for the type that the build has generated.
func (j job) emptyValue() any {
	if j.Format != "PROTOBUF" {
		return &parcel{}
	}
	content, err := os.ReadFile(filepath.Join(j.Directory, "descriptors"))
	check(err)
	var set descriptorpb.FileDescriptorSet
	check(proto.Unmarshal(content, &set))
	files, err := protodesc.NewFiles(&set)
	check(err)
	descriptor, err := files.FindDescriptorByName("post.Parcel")
	check(err)
	return dynamicpb.NewMessage(descriptor.(protoreflect.MessageDescriptor))
}

func newSerializer(client schemaregistry.Client, format string, schemaID int) (serde.Serializer, error) {
	switch format {
	case "AVRO":
		config := avrov2.NewSerializerConfig()
		config.AutoRegisterSchemas, config.UseSchemaID = false, schemaID
		config.SubjectNameStrategyType = serde.TopicNameStrategyType
		serializer, err := avrov2.NewSerializer(client, serde.ValueSerde, config)
		return serializer, err
	case "PROTOBUF":
		config := protobuf.NewSerializerConfig()
		config.AutoRegisterSchemas, config.UseSchemaID = false, schemaID
		config.SubjectNameStrategyType = serde.TopicNameStrategyType
		serializer, err := protobuf.NewSerializer(client, serde.ValueSerde, config)
		return serializer, err
	default:
		config := jsonschema.NewSerializerConfig()
		config.AutoRegisterSchemas, config.UseSchemaID = false, schemaID
		config.SubjectNameStrategyType = serde.TopicNameStrategyType
		serializer, err := jsonschema.NewSerializer(client, serde.ValueSerde, config)
		return serializer, err
	}
}

func newDeserializer(client schemaregistry.Client, format string, resolves bool) (serde.Deserializer, error) {
	switch format {
	case "AVRO":
		config := avrov2.NewDeserializerConfig()
		config.UseLatestVersion = resolves
		config.SubjectNameStrategyType = serde.TopicNameStrategyType
		deserializer, err := avrov2.NewDeserializer(client, serde.ValueSerde, config)
		return deserializer, err
	case "PROTOBUF":
		config := protobuf.NewDeserializerConfig()
		config.SubjectNameStrategyType = serde.TopicNameStrategyType
		deserializer, err := protobuf.NewDeserializer(client, serde.ValueSerde, config)
		return deserializer, err
	default:
		config := jsonschema.NewDeserializerConfig()
		config.SubjectNameStrategyType = serde.TopicNameStrategyType
		deserializer, err := jsonschema.NewDeserializer(client, serde.ValueSerde, config)
		return deserializer, err
	}
}
