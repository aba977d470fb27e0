package io.balsa.raft.spring;

import io.balsa.raft.UnknownCommandException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;

/** The JSON of a {@link JsonCodec} with Spring Boot 4. Must agree with {@link Jackson2}. */
final class Jackson3 implements JsonCodec.Json {
  private final JsonMapper mapper =
      JsonMapper.builder()
          .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
          .polymorphicTypeValidator(BasicPolymorphicTypeValidator.builder().build()) // permits none
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
          .build();

  @Override
  public String write(Object value) {
    return mapper.writeValueAsString(value);
  }

  @Override
  public <T> @Nullable T read(String json, Class<T> type) {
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
