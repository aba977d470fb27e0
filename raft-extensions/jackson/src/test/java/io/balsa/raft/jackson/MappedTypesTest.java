package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.RequestCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records and annotated classes arrive unchanged, and come back from a snapshot. */
class MappedTypesTest {
  public static final class Price {
    @JsonProperty String item = "tea";
    @JsonProperty long amount = 3;

    private Price() {}

    public Price(String item, long amount) {
      this.item = item;
      this.amount = amount * 100;
    }
  }

  @Test
  void readsThroughTheConstructorWithoutParameters() throws IOException {
    assertArrives(new Price("tea", 5), "500 cents");
    var codec = JsonCodec.of(Price.class, Long.class);
    assertThat(codec.decodeResult(codec.execute("Price {}".getBytes(UTF_8), p -> p.amount)))
        .isEqualTo(3);
  }

  static final class Extensible {
    @JsonProperty int z = 1;
    @JsonProperty int a = 2;
    @JsonAnyGetter @JsonAnySetter Map<String, Integer> more = new TreeMap<>(Map.of("b", 3));
  }

  @Test
  void keepsAnyGetters() throws IOException {
    assertArrives(new Extensible(), "any getter");
  }

  static final class Item {
    @JsonProperty String name = "tea";
    @JsonProperty long amount = 3;
  }

  @Test
  void fieldsInAnArrayKeepTheirStoredPositions() throws IOException {
    record Row(@JsonFormat(shape = JsonFormat.Shape.ARRAY) Item price) {}
    assertThat(Json.write(new Row(new Item()))).isEqualTo("{\"price\":[3,\"tea\"]}");
  }

  /** Try other types with {@code -Dseed=N}. */
  @Test
  void keepsGeneratedTypes(@TempDir Path directory) throws Exception {
    long seed = Long.getLong("seed", 1);
    Generator generator = new Generator(new Random(seed));
    Path source = Files.writeString(directory.resolve("Types.java"), generator.source(60));
    String annotations =
        Path.of(JsonProperty.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .toString();
    String[] arguments = {"-parameters", "-proc:none", "-cp", annotations, source.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
      Object[] values = (Object[]) loader.loadClass("Types").getField("VALUES").get(null);
      assertThat(values).hasSize(60);
      for (int i = 0; i < values.length; i++) {
        assertArrives(values[i], "seed " + seed + ": " + generator.declarations.get(i));
      }
    }
  }

  @SuppressWarnings("unchecked")
  private static <T> void assertArrives(T value, String description) throws IOException {
    Class<T> type = (Class<T>) value.getClass();
    RequestCodec<T, T> codec = JsonCodec.of(type, type);
    codec.checkKnown(codec.encode(value));
    T result =
        codec.send(value, bytes -> completedFuture(codec.execute(bytes, same -> same))).join();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    UnreadableClasses.check(type);
    Json.writeSnapshot(value, out);
    T restored = Json.readSnapshot(new ByteArrayInputStream(out.toByteArray()), type);
    for (T copy : List.of(result, restored)) {
      assertThat(copy).as(description).usingRecursiveComparison().isEqualTo(value);
    }
  }

  /** Writes the source of records and annotated classes that contain each other. */
  private static final class Generator {
    /** A type, and the source of its random values. */
    private record Kind(String type, Supplier<String> value) {}

    private record Field(Kind kind, String name, String annotation) {}

    private final Random random;
    private final List<String> declarations = new ArrayList<>();
    private final List<Kind> kinds = new ArrayList<>();

    Generator(Random random) {
      this.random = random;
      add("int", () -> "" + random.nextInt());
      add("boolean", () -> "" + random.nextBoolean());
      add("Long", () -> random.nextLong() + "L");
      add("Double", () -> "Double.longBitsToDouble(" + random.nextLong() + "L)");
      add("Float", () -> "Float.intBitsToFloat(" + random.nextInt() + ")");
      add(
          "String",
          () ->
              "Character.toString("
                  + (0xE000 + random.nextInt(0x12000))
                  + ") + (char) "
                  + random.nextInt(128));
      add("byte[]", () -> "new byte[] {" + random.nextInt(-128, 128) + "}");
      add(
          "BigDecimal",
          () -> "BigDecimal.valueOf(" + random.nextInt() + ", " + random.nextInt(-20, 20) + ")");
      add(
          "Instant",
          () -> "Instant.ofEpochSecond(" + random.nextInt() + ", " + random.nextInt() + ")");
      add("LocalDate", () -> "LocalDate.ofEpochDay(" + random.nextInt() + ")");
      add("Duration", () -> "Duration.ofNanos(" + random.nextLong() + "L)");
      add("DayOfWeek", () -> "DayOfWeek.of(" + random.nextInt(1, 8) + ")");
    }

    private void add(String type, Supplier<String> value) {
      kinds.add(new Kind(type, value));
    }

    String source(int count) {
      List<String> values = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        Kind kind = declare("T" + i);
        values.add(kind.value.get());
        if (i % 6 == 0) {
          kinds.add(kind);
        }
      }
      return """
      import com.fasterxml.jackson.annotation.*;
      import java.math.*;
      import java.time.*;
      import java.util.*;
      public class Types { %s public static final Object[] VALUES = {%s}; }\
      """
          .formatted(String.join("\n", declarations), String.join(",\n", values));
    }

    private Kind kind() {
      Kind inner = kinds.get(random.nextInt(kinds.size()));
      return switch (inner.type.matches("int|boolean") ? 0 : random.nextInt(10)) {
        case 1 -> container("List<%s>", "List.<%s>of(%s)", inner);
        case 2 -> container("Set<%s>", "Set.<%s>of(%s)", inner);
        case 3 -> container("Map<Integer, %s>", "Map.<Integer, %s>of(7, %s)", inner);
        case 4 -> container("Optional<%s>", "Optional.<%s>of(%s)", inner);
        case 5 -> new Kind(inner.type, () -> "null");
        default -> inner;
      };
    }

    private static Kind container(String type, String value, Kind inner) {
      return new Kind(
          type.formatted(inner.type), () -> value.formatted(inner.type, inner.value.get()));
    }

    private Kind declare(String name) {
      List<String> names =
          new ArrayList<>(List.of("owner", "balance", "id", "zone", "a1", "count"));
      Collections.shuffle(names, random);
      List<Field> fields = new ArrayList<>();
      for (String field : names.subList(0, random.nextInt(2, 5))) {
        String stored =
            random.nextInt(4) == 0 ? (char) random.nextInt('a', 'z') + "_" + field : field;
        fields.add(new Field(kind(), field, "@JsonProperty(\"" + stored + "\") "));
      }
      String order =
          random.nextInt(5) == 0 ? "@JsonPropertyOrder(\"" + fields.get(1).name + "\") " : "";
      String computed =
          random.nextInt(3) == 0
              ? "@JsonProperty int getSum() { return 1; } @JsonProperty int getArea() { return 2; }"
              : "";
      declarations.add(order + "public " + header(name, fields) + computed + "}");
      return new Kind(
          name, () -> "new " + name + "(" + join(fields, ", ", f -> f.kind.value.get()) + ")");
    }

    /** Returns a declaration without its closing brace. */
    private String header(String name, List<Field> fields) {
      String plain = join(fields, ", ", f -> f.kind.type + " " + f.name);
      String annotated = join(fields, ", ", f -> f.annotation + f.kind.type + " " + f.name);
      String body = " {" + join(fields, "", f -> "this." + f.name + " = " + f.name + ";") + "}";
      String start = "static final class " + name + " {";
      String mapped =
          start + join(fields, "", f -> f.annotation + f.kind.type + " " + f.name + ";");
      String constructor = "public " + name + "(" + plain + ")" + body;
      Field last = fields.get(fields.size() - 1);
      return switch (random.nextInt(6)) {
        case 0 -> "record " + name + "(" + plain + ") {";
        case 1 -> "record " + name + "(" + annotated + ") {";
        case 2 -> mapped + "private " + name + "() {}" + constructor;
        case 3 -> mapped + "@JsonCreator " + name + "(" + annotated + ")" + body;
        case 4 ->
            mapped
                + constructor
                + "@JsonCreator %s(%s%s last) { %s = last; }"
                    .formatted(name, last.annotation, last.kind.type, last.name);
        default ->
            start + "public " + name + "() {}" + constructor + join(fields, "", Generator::bean);
      };
    }

    private static String bean(Field field) {
      String name = Character.toUpperCase(field.name.charAt(0)) + field.name.substring(1);
      return "private %1$s %2$s; %4$s public %1$s get%3$s() { return %2$s; } public void set%3$s(%1$s v) { %2$s = v; }"
          .formatted(field.kind.type, field.name, name, field.annotation);
    }

    private static String join(List<Field> fields, String separator, Function<Field, String> text) {
      return fields.stream().map(text).collect(joining(separator));
    }
  }
}
