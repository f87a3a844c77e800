import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.confluent.connect.avro.AvroConverter;
import io.confluent.connect.avro.AvroData;
import io.confluent.kafka.serializers.KafkaAvroDeserializer;
import io.confluent.kafka.serializers.KafkaAvroSerializer;
import io.confluent.kafka.serializers.json.KafkaJsonSchemaDeserializer;
import io.confluent.kafka.serializers.json.KafkaJsonSchemaSerializer;
import io.confluent.kafka.serializers.protobuf.KafkaProtobufDeserializer;
import io.confluent.kafka.serializers.protobuf.KafkaProtobufSerializer;
import io.confluent.kafka.streams.serdes.avro.GenericAvroSerde;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import javax.tools.ToolProvider;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParser;
import org.apache.avro.compiler.specific.SpecificCompiler;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.idl.IdlReader;
import org.apache.avro.message.RawMessageDecoder;
import org.apache.avro.message.RawMessageEncoder;
import org.apache.avro.specific.SpecificRecordBase;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** Builds a producer for each line of JSON, and prints what it wrote and what a consumer read. */
public final class Producer {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final JsonNode job;
  private final Path directory;
  private final String type;
  private final String topic;
  private final Map<String, Object> settings = new HashMap<>();

  private Producer(JsonNode job) {
    this.job = job;
    directory = Path.of(job.get("directory").asText());
    type = job.get("type").asText();
    topic = job.get("topic").asText();
    for (JsonNode setting : job.get("settings")) {
      String[] parts = setting.asText().split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    settings.put("schema.registry.url", job.get("producerUrl").asText());
  }

  /** Answers each job with one line. */
  public static void main(String[] arguments) throws Exception {
    Scanner input = new Scanner(System.in);
    while (input.hasNextLine()) {
      Object result;
      try {
        result = new Producer(JSON.readTree(input.nextLine())).run();
      } catch (org.apache.kafka.common.KafkaException error) {
        Throwable cause = error;
        while (cause.getCause() != null) {
          cause = cause.getCause();
        }
        result = Map.of("error", String.valueOf(cause.getMessage()));
      }
      System.out.println(JSON.writeValueAsString(result));
    }
  }

  private Object run() throws Exception {
    String client = job.get("client").asText();
    if (client.startsWith("ProtobufClass")) {
      boolean usesBuf = client.endsWith("FromBuf");
      Message message = protobufSample(protobufClass(usesBuf).newBuilderForType());
      byte[] bytes = write(new KafkaProtobufSerializer<>(), message);
      Message read = read(new KafkaProtobufDeserializer<>(), bytes);
      return result(JsonFormat.printer().print(message), JsonFormat.printer().print(read));
    }
    if (client.endsWith("Pojo")) {
      Object pojo = pojo(client.equals("AnnotatedPojo"));
      byte[] bytes = write(new KafkaJsonSchemaSerializer<>(), pojo);
      Object read = read(new KafkaJsonSchemaDeserializer<>(), bytes);
      return result(JSON.writeValueAsString(pojo), JSON.writeValueAsString(read));
    }
    Schema schema = avroSchema();
    Object value = avroSample(schema, "value");
    byte[] bytes;
    if (client.equals("Streams")) {
      bytes = throughStreams((GenericRecord) value);
    } else if (client.equals("Connect")) {
      var data = new AvroData(10).toConnectData(schema, value);
      AvroConverter converter = new AvroConverter();
      converter.configure(settings, false);
      bytes = converter.fromConnectData(topic, data.schema(), data.value());
    } else if (client.equals("GenericRecord")) {
      bytes = write(new KafkaAvroSerializer(), value);
    } else {
      boolean usesStrings = client.equals("AvroClassWithStrings");
      bytes = write(new KafkaAvroSerializer(), asGeneratedClass(schema, value, usesStrings));
    }
    Object read = read(new KafkaAvroDeserializer(), bytes);
    return result(GenericData.get().toString(value), GenericData.get().toString(read));
  }

  private static Object result(String written, String read) throws Exception {
    return Map.of("written", JSON.readTree(written), "read", JSON.readTree(read));
  }

  private <T> byte[] write(Serializer<T> serializer, T value) {
    serializer.configure(settings, job.get("isKey").asBoolean());
    return serializer.serialize(topic, value);
  }

  private <T> T read(Deserializer<T> deserializer, byte[] bytes) {
    var url = Map.of("schema.registry.url", job.get("consumerUrl").asText());
    deserializer.configure(url, job.get("isKey").asBoolean());
    return deserializer.deserialize(topic, bytes);
  }

  private List<String> files(String extension) throws Exception {
    try (var all = Files.walk(directory)) {
      return all.map(Path::toString).filter(name -> name.endsWith(extension)).sorted().toList();
    }
  }

  private ClassLoader compile() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn"));
    arguments.addAll(files(".java"));
    var compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler.run(null, null, null, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException("the generated classes do not compile");
    }
    return new URLClassLoader(new URL[] {directory.toUri().toURL()});
  }

  private Schema avroSchema() throws Exception {
    if (!files(".avdl").isEmpty()) {
      return new IdlReader().parse(Path.of(files(".avdl").get(0))).getNamedSchema(type);
    }
    SchemaParser parser = new SchemaParser();
    SchemaParser.ParseResult last = null;
    for (String file : files(".avsc")) {
      last = parser.parse(Path.of(file));
    }
    var named = parser.getParsedNamedSchemas().stream();
    return named.filter(one -> one.getFullName().equals(type)).findAny().orElse(last.mainSchema());
  }

  /** A string's value is its field's name, so that a value in the wrong field shows. */
  private static Object avroSample(Schema schema, String name) {
    switch (schema.getType()) {
      case RECORD:
        GenericData.Record sample = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) {
          sample.put(field.pos(), avroSample(field.schema(), field.name()));
        }
        return sample;
      case UNION:
        return avroSample(schema.getTypes().get(schema.getTypes().size() - 1), name);
      case ENUM:
        return new GenericData.EnumSymbol(schema, schema.getEnumSymbols().get(0));
      case INT:
        return name.length();
      case LONG:
        return (long) name.length();
      case DOUBLE:
        return name.length() + 0.5;
      default:
        return name;
    }
  }

  private Object asGeneratedClass(Schema schema, Object value, boolean usesStrings)
      throws Exception {
    SpecificCompiler compiler = new SpecificCompiler(schema);
    if (usesStrings) {
      compiler.setStringType(GenericData.StringType.String);
    }
    compiler.compileToDestination(null, directory.toFile());
    var empty = (SpecificRecordBase) compile().loadClass(type).getConstructor().newInstance();
    var model = new org.apache.avro.specific.SpecificData(empty.getClass().getClassLoader());
    empty.getSpecificData().getConversions().forEach(model::addLogicalTypeConversion);
    var bytes = new RawMessageEncoder<>(GenericData.get(), schema).encode(value);
    return new RawMessageDecoder<>(model, empty.getSchema()).decode(bytes);
  }

  /** The default serde serves the state store, and only the output gets the job's settings. */
  private byte[] throughStreams(GenericRecord value) {
    Properties application = new Properties();
    application.put("application.id", "sorter");
    application.put("state.dir", directory.toString());
    application.put("default.key.serde", Serdes.StringSerde.class);
    application.put("default.value.serde", GenericAvroSerde.class);
    application.put("schema.registry.url", settings.get("schema.registry.url"));
    GenericAvroSerde output = new GenericAvroSerde();
    output.configure(settings, false);
    var text = Serdes.String();
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("input", Consumed.with(text, text))
        .mapValues(ignored -> value)
        .groupByKey()
        .reduce((earlier, later) -> later)
        .toStream()
        .to(topic, Produced.with(text, output));
    try (var driver = new TopologyTestDriver(builder.build(), application)) {
      driver.createInputTopic("input", text.serializer(), text.serializer()).pipeInput("key", "");
      var bytes = new ByteArrayDeserializer();
      return driver.createOutputTopic(topic, bytes, bytes).readValue();
    }
  }

  private Message protobufClass(boolean usesBuf) throws Exception {
    var command = new ArrayList<>(List.of("protoc", "-I" + directory, "--java_out=" + directory));
    command.addAll(files(".proto"));
    var buf = List.of("buf", "generate", "--template", JSON.writeValueAsString(Map.of(
        "version", "v2", "plugins", List.of(Map.of("protoc_builtin", "java", "out", ".")))));
    var generator = new ProcessBuilder(usesBuf ? buf : command).directory(directory.toFile());
    if (generator.inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException("the classes were not generated");
    }
    ClassLoader loader = compile();
    for (String file : files(".class")) {
      String path = directory.relativize(Path.of(file)).toString();
      Class<?> found = loader.loadClass(path.replace(".class", "").replace('/', '.'));
      if (Message.class.isAssignableFrom(found)) {
        Message message = (Message) found.getMethod("getDefaultInstance").invoke(null);
        if (message.getDescriptorForType().getFullName().equals(type)) {
          return message;
        }
      }
    }
    throw new IllegalStateException("no file has the message " + type);
  }

  private static Message protobufSample(Message.Builder builder) {
    for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        builder.addRepeatedField(field, protobufValue(builder, field));
      } else {
        builder.setField(field, protobufValue(builder, field));
      }
    }
    return builder.build();
  }

  private static Object protobufValue(Message.Builder builder, FieldDescriptor field) {
    switch (field.getJavaType()) {
      case MESSAGE:
        return protobufSample(builder.newBuilderForField(field));
      case ENUM:
        return field.getEnumType().getValues().get(1);
      case INT:
        return field.getNumber();
      case LONG:
        return (long) field.getNumber();
      default:
        return field.getName();
    }
  }

  private Object pojo(boolean isAnnotated) throws Exception {
    String schema = Files.readString(Path.of(files(".json").get(0)));
    StringBuilder source = new StringBuilder();
    if (isAnnotated) {
      source.append("@io.confluent.kafka.schemaregistry.annotations.Schema");
      source.append("(value = %s, refs = {})".formatted(JSON.writeValueAsString(schema)));
    }
    source.append("public class Pojo {");
    for (var property : JSON.readTree(schema).get("properties").properties()) {
      boolean isText = property.getValue().path("type").asText().equals("string");
      String field = isText ? "public String %1$s = \"%1$s\";" : "public long %s = 7;";
      source.append(field.formatted(property.getKey()));
    }
    Files.writeString(directory.resolve("Pojo.java"), source + "}");
    return compile().loadClass("Pojo").getConstructor().newInstance();
  }
}
