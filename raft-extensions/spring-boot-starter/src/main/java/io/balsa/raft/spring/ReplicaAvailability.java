package io.balsa.raft.spring;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Makes the readiness and the liveness of the application depend on its node or client. So the
 * probes of Spring Boot need no further configuration.
 */
final class ReplicaAvailability extends ApplicationAvailabilityBean {
  private final BooleanSupplier isReady;
  private final BooleanSupplier isLive;

  ReplicaAvailability(BooleanSupplier isReady, BooleanSupplier isLive) {
    this.isReady = isReady;
    this.isLive = isLive;
  }

  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    if (type == ReadinessState.class && !isReady.getAsBoolean()) {
      return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
    }
    if (type == LivenessState.class && !isLive.getAsBoolean()) {
      return new AvailabilityChangeEvent<>(this, type.cast(LivenessState.BROKEN));
    }
    return super.getLastChangeEvent(type);
  }
}
