package io.balsa.raft.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.balsa.raft.UnknownCommandException;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The JSON of a {@link JsonCodec} with Spring Boot 3. Must agree with {@link Jackson3}. */
final class Jackson2 implements JsonCodec.Json {
  private final JsonMapper mapper =
      JsonMapper.builder()
          .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
          .polymorphicTypeValidator(BasicPolymorphicTypeValidator.builder().build()) // permits none
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .addModules(new JavaTimeModule(), new Jdk8Module())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .build();

  @Override
  public String write(Object value) throws IOException {
    return mapper.writeValueAsString(value);
  }

  @Override
  public <T> @Nullable T read(String json, Class<T> type) throws IOException {
    try {
      return mapper.readValue(json, type);
    } catch (InvalidTypeIdException e) {
      if (e.getTypeId() != null) {
        throw new UnknownCommandException(e.getOriginalMessage());
      }
      throw e;
    } catch (InvalidFormatException e) {
      if (e.getTargetType().isEnum()) {
        throw new UnknownCommandException(e.getOriginalMessage());
      }
      throw e;
    }
  }
}
