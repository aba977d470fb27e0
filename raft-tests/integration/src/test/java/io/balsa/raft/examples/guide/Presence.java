package io.balsa.raft.examples.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.UnknownCommandException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;

// docs/guides/state-machines.md begins
/** The active users of the last minute. The result of each command is their number. */
class Presence implements TypedStateMachine<Presence.Event, Integer> {
  /** A user is active ('a') or leaves ('l'). */
  record Event(char type, String user) {
    Event {
      if (!user.matches("\\w+")) {
        throw new IllegalArgumentException("invalid name: " + user);
      }
    }
  }

  static final RequestCodec<Event, Integer> CODEC =
      new RequestCodec<>(
          event -> (event.type + event.user).getBytes(UTF_8),
          bytes -> new Event((char) bytes[0], new String(bytes, 1, bytes.length - 1, UTF_8)),
          number -> number.toString().getBytes(UTF_8),
          bytes -> Integer.valueOf(new String(bytes, UTF_8)));

  final Set<String> users = new TreeSet<>();

  @Override
  public RequestCodec<Event, Integer> codec() {
    return CODEC;
  }

  @Override
  public Integer execute(CommandContext context, Event event) {
    switch (event.type) {
      case 'a' -> {
        users.add(event.user);
        context.changed(event.user); // wakes queries that wait for this user
        Duration end = context.logTime().plusMinutes(1);
        context.timers().schedule(event.user, end, CODEC.encode(new Event('l', event.user)));
      }
      case 'l' -> users.remove(event.user);
      default -> throw new UnknownCommandException("type " + event.type);
    }
    return users.size();
  }

  @Override
  public long digest() {
    return users.hashCode(); // the nodes compare it
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] image = String.join("\n", users).getBytes(UTF_8); // a copy: later commands go on
    return out -> out.write(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    users.clear();
    new String(snapshot.readAllBytes(), UTF_8).lines().forEach(users::add);
  }
}
// docs/guides/state-machines.md ends
