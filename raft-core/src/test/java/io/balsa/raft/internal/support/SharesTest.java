package io.balsa.raft.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharesTest {
  private final Shares places = new Shares(1024, "connections");

  private int takeAll(String owner) {
    int taken = 0;
    while (places.take(owner, 1) == null) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      taken++;
    }
    return taken;
  }

  @Test
  void ownerLeavesHalfOfTheFreePlacesToOthers() {
    assertThat(takeAll("careless")).isEqualTo(512);
    assertThat(places.take("careless", 1)).contains("careless has 512 connections");
    assertThat(takeAll("another")).isEqualTo(256);
    assertThat(places.take("careful", 1)).isNull();
    for (int i = 0; i < 512; i++) {
      places.release("careless", 1);
    }
    assertThat(takeAll("careless")).isBetween(300, 400);
  }
}
