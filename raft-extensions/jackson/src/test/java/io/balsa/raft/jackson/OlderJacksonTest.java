package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSerializeAs;
import io.balsa.raft.RequestCodec;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;

/** Maven prefers the service's jackson-annotations to the newer one that Jackson 3 needs. */
class OlderJacksonTest {
  @Test
  void conflictNamesTheJarToUpgrade() throws Exception {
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
            if (name.equals(JsonSerializeAs.class.getName())) {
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
          .hasMessageContaining("jackson-annotations");
    }
  }
}
