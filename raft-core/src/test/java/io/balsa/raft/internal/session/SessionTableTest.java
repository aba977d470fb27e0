package io.balsa.raft.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.SessionKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that each command of a session is executed exactly once; see raft-tests/failure-ids.md for
 * the ids.
 */
class SessionTableTest {
  private static final long TIMEOUT = 1000;
  private static final long SECRET = 0x1234_5678_9abc_def0L;
  private static final int ROOM = 10_000;

  /** Records the executed commands and returns their number. */
  private static final class Journal {
    final List<String> executed = new ArrayList<>();

    byte[] apply(long index, long session, byte[] command) {
      executed.add(new String(command, StandardCharsets.UTF_8));
      return new byte[] {(byte) executed.size()};
    }
  }

  private final Journal journal = new Journal();
  private KeptResults results = new KeptResults(ROOM);
  private SessionTable table = new SessionTable(results);
  private String owner = "ann";
  private long index;
  private long time;

  private ClientResponse apply(ClientRequest.SessionRequest request) {
    table.advanceTo(time);
    table.endExpiredSessions(); // as for an entry of type TIMER
    byte[] response = table.apply(++index, SessionEntry.of(request, 10), journal::apply);
    return SessionResponse.decode(index, response);
  }

  private SessionKey open(long timeout) {
    ClientResponse opened =
        apply(new ClientRequest.OpenSession(timeout, SECRET, owner, SessionKey.NONE));
    return new SessionKey(((ClientResponse.Opened) opened).session(), SECRET);
  }

  private byte[] execute(SessionKey session, long sequence, long completedBelow, String command) {
    byte[] bytes = command.getBytes(StandardCharsets.UTF_8);
    return result(apply(new ClientRequest.Propose(session, sequence, completedBelow, bytes)));
  }

  private static byte[] result(ClientResponse response) {
    return ((ClientResponse.Executed) response).response();
  }

  /** Sends a part with the letters of a command from {@code offset} to {@code end}. */
  private ClientResponse part(
      SessionKey session, long sequence, String command, int offset, int end) {
    byte[] bytes = command.substring(offset, end).getBytes(StandardCharsets.UTF_8);
    return apply(new ClientRequest.Propose(session, sequence, 1, bytes, offset, command.length()));
  }

  private static ClientResponse received(int bytes) {
    return new ClientResponse.Received(bytes);
  }

  private static byte[] image(SessionTable table) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      SessionTableCodec.capture(table).writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private void writeAndReadImage() throws IOException {
    byte[] image = image(table);
    byte[] longer = Arrays.copyOf(image, image.length + 5);
    InputStream in = new ByteArrayInputStream(longer);
    results = new KeptResults(ROOM);
    table = SessionTableCodec.read(in, results);
    assertThat(in.available()).as("the bytes behind the table are not read").isEqualTo(5);
    assertThat(image(table)).isEqualTo(image);
  }

  @Test
  void cl01_executesRepeatedCommandOnce() {
    SessionKey session = open(TIMEOUT);
    assertThat(execute(session, 1, 1, "a")).containsExactly(1);
    assertThat(execute(session, 2, 1, "b")).containsExactly(2);
    assertThat(execute(session, 1, 1, "a")).containsExactly(1);
    assertThat(journal.executed).containsExactly("a", "b");
  }

  @Test
  void cl01_executesCommandsOnlyInTheirOrder() throws IOException {
    SessionKey session = open(TIMEOUT);
    execute(session, 1, 1, "a");
    writeAndReadImage();
    assertThat(apply(new ClientRequest.Propose(session, 3, 1, new byte[1])))
        .isEqualTo(new ClientResponse.TooEarly());
    execute(session, 2, 1, "b");
    execute(session, 3, 1, "c");
    assertThat(journal.executed).containsExactly("a", "b", "c");
  }

  @Test
  void executesLargeCommandOnceWithLastPart() throws IOException {
    SessionKey session = open(TIMEOUT);
    assertThat(part(session, 1, "large", 0, 2)).isEqualTo(received(2));
    assertThat(execute(open(TIMEOUT), 1, 1, "small")).containsExactly(1);
    assertThat(part(session, 1, "large", 0, 2)).as("repeated").isEqualTo(received(2));
    assertThat(part(session, 1, "large", 4, 5)).as("one part is missing").isEqualTo(received(2));
    writeAndReadImage();
    assertThat(part(session, 1, "large", 2, 4)).isEqualTo(received(4));
    assertThat(result(part(session, 1, "large", 4, 5))).containsExactly(2);
    assertThat(result(part(session, 1, "large", 4, 5))).as("repeated").containsExactly(2);
    assertThat(journal.executed).containsExactly("small", "large");
  }

  @Test
  void cl07_limitsMemoryOfIncompleteCommands() {
    SessionKey session = open(60_000);
    SessionKey crashed = open(60_000);
    part(crashed, 1, "sixsix", 0, 2);
    assertThatThrownBy(() -> part(session, 1, "fiver", 0, 2))
        .isInstanceOfSatisfying(
            NotExecutedException.class, e -> assertThat(e.isOverload()).isTrue())
        .hasMessageContaining("10 bytes");
    time = LargeCommands.IDLE_MILLIS;
    assertThat(part(session, 1, "fiver", 0, 2)).isEqualTo(received(2));
    assertThat(part(crashed, 1, "sixsix", 2, 4)).as("starts again").isEqualTo(received(0));
    apply(new ClientRequest.KeepAlive(session, 2)); // the client has given up
    assertThat(part(crashed, 1, "sixsix", 0, 2)).isEqualTo(received(2));
    apply(new ClientRequest.CloseSession(crashed));
    assertThat(part(session, 2, "ten digits", 0, 2)).isEqualTo(received(2));
  }

  @Test
  void cl01_neverExecutesAbandonedCommand() {
    SessionKey session = open(TIMEOUT);
    execute(session, 2, 2, "b");
    assertThatThrownBy(() -> execute(session, 1, 1, "a"))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(journal.executed).containsExactly("b");
  }

  @Test
  void cl03_snapshotContainsSessions() throws IOException {
    SessionKey session = open(TIMEOUT);
    SessionKey other = open(TIMEOUT);
    execute(session, 1, 1, "a");
    execute(other, 1, 1, "b");
    writeAndReadImage();
    assertThat(execute(session, 1, 1, "a")).containsExactly(1);
    assertThat(execute(other, 1, 1, "b")).containsExactly(2);
    assertThat(journal.executed).containsExactly("a", "b");
    time = 2 * TIMEOUT + 1;
    assertThatThrownBy(() -> execute(session, 2, 1, "c")).isInstanceOf(SessionLostException.class);
  }

  @Test
  void cl03_refusesTruncatedSessionTable() {
    SessionKey session = open(TIMEOUT);
    execute(session, 1, 1, "a");
    part(session, 2, "large", 0, 3);
    byte[] image = image(table);
    for (int length = 0; length < image.length; length++) {
      InputStream in = new ByteArrayInputStream(image, 0, length);
      assertThatThrownBy(() -> SessionTableCodec.read(in, results))
          .isInstanceOfAny(EOFException.class, IOException.class);
    }
  }

  @Test
  void cl02_sessionExpiresByLogTime() {
    SessionKey idle = open(TIMEOUT);
    SessionKey busy = open(TIMEOUT);
    time = TIMEOUT;
    apply(new ClientRequest.KeepAlive(busy, 1));
    time = TIMEOUT - 500; // the next leader has an earlier time
    apply(new ClientRequest.KeepAlive(busy, 1));
    time = TIMEOUT + 1;
    assertThatThrownBy(() -> execute(idle, 1, 1, "a")).isInstanceOf(SessionLostException.class);
    assertThat(execute(busy, 1, 1, "b")).containsExactly(1);
    time = 2 * TIMEOUT + 1;
    assertThat(execute(busy, 2, 1, "c")).as("just before the timeout").containsExactly(2);
    time = 3 * TIMEOUT + 2;
    assertThatThrownBy(() -> execute(busy, 3, 1, "d")).isInstanceOf(SessionLostException.class);
    assertThat(journal.executed).containsExactly("b", "c");
  }

  /** Found by seed 161: the end of a session also removed the executed commands of the next one. */
  @Test
  void cl01_expiryKeepsOtherSessions() {
    List<SessionKey> sessions = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      sessions.add(open(i % 2 == 0 ? 2 * TIMEOUT : TIMEOUT));
      execute(sessions.get(i), 1, 1, "of " + i);
    }
    time = TIMEOUT + 1;
    for (int i = 0; i < 7; i += 2) {
      execute(sessions.get(i), 1, 1, "of " + i);
    }
    assertThat(journal.executed).hasSize(7);
  }

  @Test
  void cl12_refusesRequestsOfClosedSession() {
    SessionKey session = open(TIMEOUT);
    execute(session, 1, 1, "a");
    apply(new ClientRequest.CloseSession(session));
    assertThatThrownBy(() -> execute(session, 1, 1, "a")).isInstanceOf(SessionLostException.class);
    assertThatThrownBy(() -> apply(new ClientRequest.KeepAlive(session, 1)))
        .isInstanceOf(SessionLostException.class);
    assertThatThrownBy(() -> execute(new SessionKey(99, SECRET), 1, 1, "b"))
        .isInstanceOf(SessionLostException.class);
    assertThat(open(TIMEOUT)).isNotEqualTo(session);
    assertThat(journal.executed).containsExactly("a");
  }

  /** Ids are log indexes, which any client can guess. */
  @Test
  void se10_sessionCannotBeUsedWithAnotherSecret() throws IOException {
    SessionKey session = open(TIMEOUT);
    execute(session, 1, 1, "a");
    writeAndReadImage();
    SessionKey guessed = new SessionKey(session.id(), SECRET + 1);
    for (ClientRequest.SessionRequest request :
        List.of(
            new ClientRequest.Propose(guessed, 1, 1, new byte[1]),
            new ClientRequest.Propose(guessed, 2, 2, new byte[1]),
            new ClientRequest.KeepAlive(guessed, 9),
            new ClientRequest.CloseSession(guessed))) {
      assertThatThrownBy(() -> apply(request)).isInstanceOf(SessionLostException.class);
    }
    assertThat(execute(session, 1, 1, "a")).containsExactly(1);
    assertThat(execute(session, 2, 1, "b")).containsExactly(2);
  }

  @Test
  void adviceQuotesTheOwnerForTheShell() {
    owner = "ann's job";
    for (int i = 0; i < SessionQuota.MAX_SESSIONS / 2; i++) {
      open(TIMEOUT);
    }
    assertThatThrownBy(() -> open(TIMEOUT)).hasMessageEndingWith("end-sessions 'ann'\\''s job'");
  }

  @Test
  void cl07_forgottenSessionsLeavePlacesForOtherOwners() throws IOException {
    for (int i = 0; i < SessionQuota.MAX_SESSIONS / 2; i++) {
      open(TIMEOUT);
    }
    writeAndReadImage();
    assertThatThrownBy(() -> open(TIMEOUT))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("ann has 2048 of 2048 open sessions");
    assertThat(table.problem()).contains("ann");
    for (int i = 0; i < 1000; i++) {
      owner = "another" + i;
      open(TIMEOUT);
    }
    time += TIMEOUT + 1;
    open(TIMEOUT);
    assertThat(table.problem()).isEmpty();
  }

  @Test
  void cl07_endsAllSessionsOfOwnerAtRequestOfOperator() {
    SessionKey ofAnn = open(TIMEOUT);
    open(TIMEOUT);
    owner = "bob";
    SessionKey ofBob = open(TIMEOUT);
    assertThatThrownBy(() -> apply(new ClientRequest.EndSessions("an")))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("an has no session", "ann (2), bob (1)");
    apply(new ClientRequest.EndSessions("ann"));
    assertThatThrownBy(() -> execute(ofAnn, 1, 1, "a")).isInstanceOf(SessionLostException.class);
    assertThat(execute(ofBob, 1, 1, "b")).containsExactly(1);
    assertThat(table.takeEnded()).hasSize(2).contains(ofAnn.id());
  }

  @Test
  void cl07_limitsPendingCommands() {
    SessionKey first = open(TIMEOUT);
    for (int i = 1; i <= ClientRequest.Propose.MAX_PENDING; i++) {
      execute(first, i, 1, "x");
    }
    assertThatThrownBy(() -> execute(first, ClientRequest.Propose.MAX_PENDING + 1, 1, "x"))
        .isInstanceOf(NotExecutedException.class);
    execute(first, ClientRequest.Propose.MAX_PENDING + 1, 2, "x");
    time = 3 * TIMEOUT;
    open(TIMEOUT); // the others have expired
    assertThat(table.sessions).hasSize(1);
    assertThat(results.bytes()).isZero();
  }

  @Test
  void cl07_dropsOldestResultsWithoutRepeatingCommands() {
    results = new KeptResults(200);
    table = new SessionTable(results);
    SessionKey session = open(TIMEOUT);
    for (int i = 1; i <= 5; i++) {
      execute(session, i, 1, "x");
    }
    assertThat(results.bytes()).isLessThanOrEqualTo(200);
    assertThat(execute(session, 5, 1, "x")).containsExactly(5);
    assertThatThrownBy(() -> execute(session, 1, 1, "x"))
        .isInstanceOf(ResponseLostException.class)
        .hasMessageContaining("for lack of memory");
    assertThat(journal.executed).hasSize(5);
  }

  @Test
  void largeResultsDisplaceNoSmallResultOfAnotherSession() {
    SessionKey bystander = open(TIMEOUT);
    SessionKey flooding = open(TIMEOUT);
    execute(bystander, 1, 1, "x");

    for (int i = 1; i <= 10; i++) {
      byte[] data = SessionEntry.of(new ClientRequest.Propose(flooding, i, 1, new byte[1]), 0);
      table.apply(++index, data, (at, session, command) -> new byte[ROOM / 4]);
    }

    assertThat(results.bytes()).isLessThanOrEqualTo(ROOM);
    assertThat(execute(bystander, 1, 1, "x")).containsExactly(1);
    assertThat(execute(flooding, 8, 1, "x")).hasSize(ROOM / 4);
  }

  @Test
  void groupsShareTheRoomButNotTheirResults() {
    results = new KeptResults(200);
    List<SessionTable> groups = new ArrayList<>();
    SessionKey session = SessionKey.NONE;
    for (int group = 0; group < 5; group++) {
      table = new SessionTable(results);
      groups.add(table);
      index = 0; // the sessions of all groups have the same id
      session = open(TIMEOUT);
      execute(session, 1, 1, "x");
    }
    assertThat(results.bytes()).isLessThanOrEqualTo(200);
    assertThat(groups)
        .extracting(group -> group.keptResults().size())
        .containsExactly(0, 0, 1, 1, 1);
    table = groups.get(3);
    assertThat(execute(session, 1, 1, "x")).containsExactly(4);
  }

  @Test
  void resultAboveTheRoomDisplacesNoOther() {
    SessionKey session = open(TIMEOUT);
    for (int size : List.of(ROOM / 4, ROOM)) {
      long sequence = size == ROOM ? 2 : 1;
      byte[] data =
          SessionEntry.of(new ClientRequest.Propose(session, sequence, 1, new byte[1]), 0);
      table.apply(++index, data, (at, id, command) -> new byte[size]);
    }
    assertThat(execute(session, 1, 1, "x")).hasSize(ROOM / 4);
  }

  @Test
  void cl11_restoresSessionsWithoutRepeatingCommands() {
    SessionKey session = open(TIMEOUT);
    byte[] data = SessionEntry.of(new ClientRequest.Propose(session, 1, 1, new byte[] {1}), 0);
    table.apply(++index, data, null);
    assertThat(journal.executed).isEmpty();
    assertThatThrownBy(() -> execute(session, 1, 1, "a"))
        .isInstanceOf(ResponseLostException.class)
        .hasMessageContaining("restarted")
        .hasMessageNotContaining("memory");
    assertThat(execute(session, 2, 1, "b")).containsExactly(1);
  }

  @Test
  void respondsToInvalidEntries() {
    for (int length = 0; length < 60; length++) {
      for (int kind = 0; kind < 7; kind++) {
        byte[] data = new byte[length];
        Arrays.fill(data, (byte) 0xff);
        if (length > 0) {
          data[0] = (byte) kind;
        }
        assertThat(table.apply(++index, data, journal::apply)).isNotEmpty();
      }
    }
    assertThat(journal.executed).isEmpty();
  }

  @Test
  void entryOfAFaultyNodeReservesLimitedMemory() {
    var request = ClientRequest.Propose.next(open(TIMEOUT), 1, 1, new byte[2], 0, 1);
    assertThat(SessionEntry.room(SessionEntry.of(request, Integer.MAX_VALUE)))
        .isEqualTo(Limits.MAX_COMMAND_BYTES);
  }
}
