package io.balsa.raft.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The value classes: valid values, rejected values and their texts. */
class ValuesTest {
  private static final NodeId N1 = new NodeId("n1");

  @ParameterizedTest
  @ValueSource(strings = {"0", "1", "-1", "n1", "N.1_a-Z", "nobody", "null"})
  void el04_noNodeIdHasASpecialMeaning(String id) {
    assertThat(new NodeId(id)).isEqualTo(new NodeId(id)).hasToString(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", "a=b", "a/b", "../a", "a\n", "ä", "a:b", "{", "@", "[", "`"})
  void refusesInvalidNodeIds(String id) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new NodeId(id))
        .withMessageContaining("1 to 64 letters, digits");
  }

  @Test
  void limitsLengthOfNodeIds() {
    assertThat(new NodeId("x".repeat(64)).value()).hasSize(64);
    assertThatIllegalArgumentException().isThrownBy(() -> new NodeId("x".repeat(65)));
    assertThatIllegalArgumentException().isThrownBy(() -> new NodeId(""));
    assertThat(new NodeId("a")).isLessThan(new NodeId("b"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1=h:1", "n1=host.example:65535", "n1=127.0.0.1:7000", "n1=[::1]:7000"})
  void parsesIdAndAddress(String text) {
    assertThat(Member.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1",
        "n1=",
        "n1=h",
        "n1=:1",
        "n1=h:",
        "n1=h:0",
        "n1=h:65536",
        "n1=h:123456",
        "n1=h:x",
        "n1=h:-1",
        "n1=h h:1",
        "n1=a=b:1",
        "=h:1",
        "n 1=h:1",
        "n1=h:1:",
        "n1=[]:1",
        "n1=h\u2003h:1"
      })
  void refusesInvalidMembers(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Member.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1=::1:7000", "n1=2001:db8::7:7000", "n1=[::1:7000", "n1=::1]:7000"})
  void refusesIpv6AddressWithoutBrackets(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Member.parse(text))
        .withMessageContainingAll(text, "an IPv6 address needs brackets, as in [::1]:7000");
  }

  /** Other nodes would reject them, because they are part of log entries. */
  @Test
  void refusesHostNameOutsideAscii() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Member(N1, "b\u00fccher:7001"))
        .withMessageContaining("node n1 is not ASCII");
    assertThat(new Member(N1, "xn--bcher-kva:7001").address()).isEqualTo("xn--bcher-kva:7001");
  }

  @Test
  void limitsLengthOfAddresses() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Member(N1, "h".repeat(254) + ":1"))
        .withMessageContaining("not host:port");
  }

  @Test
  void entriesCompareByContentAndHideTheirData() {
    Entry entry = new Entry(2, 5, EntryType.COMMAND, new byte[] {1, 2});
    assertThat(entry)
        .isEqualTo(new Entry(2, 5, EntryType.COMMAND, new byte[] {1, 2}))
        .hasSameHashCodeAs(new Entry(2, 5, EntryType.COMMAND, new byte[] {1, 2}))
        .isNotEqualTo(new Entry(3, 5, EntryType.COMMAND, new byte[] {1, 2}))
        .isNotEqualTo(new Entry(2, 6, EntryType.COMMAND, new byte[] {1, 2}))
        .isNotEqualTo(new Entry(2, 5, EntryType.NO_OP, new byte[] {1, 2}))
        .isNotEqualTo(new Entry(2, 5, EntryType.COMMAND, new byte[] {1, 3}))
        .isNotEqualTo("5@2")
        .hasToString("5@2 command (2 bytes)");
    assertThat(Entry.noOp(2, 6)).hasToString("6@2 no-op (0 bytes)");
  }

  @Test
  void entryTypesHaveCodes() {
    for (EntryType type : EntryType.values()) {
      assertThat(EntryType.ofCode(type.code())).isSameAs(type);
    }
    assertThat(EntryType.ofCode(-1)).isNull();
    assertThat(EntryType.ofCode(EntryType.values().length)).isNull();
  }

  @Test
  void positionsAreOrderedByTermThenIndex() {
    assertThat(new LogPosition(2, 2)).isGreaterThan(new LogPosition(1, 9));
    assertThat(new LogPosition(2, 2)).isLessThan(new LogPosition(2, 3));
    assertThat(new LogPosition(2, 2))
        .isEqualByComparingTo(new LogPosition(2, 2))
        .hasToString("2@2");
  }

  @Test
  void encodesAndDecodesConfigurations() {
    Configuration old = Configuration.of(List.of(Member.parse("n1=h:1"), Member.parse("n2=h:2")));
    Configuration target =
        Configuration.of(List.of(Member.parse("n3=h:3")), List.of(Member.parse("n1=h:1")));
    Configuration joint = Configurations.joint(old, target);
    for (Configuration c : List.of(old, target, joint)) {
      assertThat(Configuration.fromBytes(c.toBytes())).isEqualTo(c).hasSameHashCodeAs(c);
    }
    assertThat(old).isNotEqualTo(target).isNotEqualTo("voter n1=h:1");
    assertThat(joint).isNotEqualTo(target);
    assertThat(joint.isJoint()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\n",
        "voter",
        "voter ",
        "voter n1",
        "emperor n1=h:1",
        "learner n1=h:1",
        "voter n1=h:1\nvoter n1=h:2",
        "voter n1=h:1\nvoter n2=h:1",
        "n1=h:1",
        "voter n1=h:1\noutgoing n2=h:2\noutgoing n2=h:3"
      })
  void cm20_refusesInvalidEncodedConfiguration(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Configuration.fromBytes(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void cm19_refusesConfigurationWithoutVoter() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Configuration.of(List.of()))
        .withMessageContaining("at least one voter");
  }

  @Test
  void refusesHardStateOlderThanLog() {
    Configuration alone = Configuration.of(List.of(Member.parse("n1=h:1")));
    RecoveredLog tooOld =
        new RecoveredLog(
            new HardState(1, null),
            LogPosition.ZERO,
            List.of(new LogPosition(2, 1)),
            1,
            List.of(),
            0);
    assertThatThrownBy(
            () -> new Raft(N1, null, RaftOptions.defaults(), alone, null, tooOld, bound -> 0, null))
        .hasMessageContaining("hard state is older");
  }
}
