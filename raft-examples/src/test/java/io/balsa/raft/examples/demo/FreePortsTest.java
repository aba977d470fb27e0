package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void returnsNoPortTwiceThoughNobodyListensOnIt() throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      ports.addAll(FreePorts.find(12));
    }
    assertThat(ports).doesNotHaveDuplicates();
  }
}
