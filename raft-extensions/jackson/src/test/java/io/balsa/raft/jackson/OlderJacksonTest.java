package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSerializeAs;
import io.balsa.raft.RequestCodec;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.std.StdConvertingSerializer;

/** Maven prefers the versions of the service to the newer ones that the codec needs. */
class OlderJacksonTest {
  /** Jackson 2.20 lacks the first class, and Jackson 3.0 the second. */
  @ParameterizedTest
  @ValueSource(classes = {JsonSerializeAs.class, StdConvertingSerializer.class, JsonMapper.class})
  void conflictNamesTheJarToUpgrade(Class<?> missing) throws Exception {
    URL[] jars =
        Stream.of(
                JsonCodec.class,
                RequestCodec.class,
                JsonMapper.class,
                JsonParser.class,
                JsonSerializeAs.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (URLClassLoader older =
        new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(missing.getName())) {
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      Method of =
          older.loadClass(JsonCodec.class.getName()).getMethod("of", Class.class, Class.class);
      assertThatThrownBy(() -> of.invoke(null, String.class, String.class))
          .cause()
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("jackson-annotations", "jackson-databind 3.1");
    }
  }
}
