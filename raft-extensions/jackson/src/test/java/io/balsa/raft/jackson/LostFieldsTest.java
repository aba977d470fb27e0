package io.balsa.raft.jackson;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.raft.RequestCodec;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.MemberRemoval;
import net.bytebuddy.description.annotation.AnnotationDescription;
import org.junit.jupiter.api.Test;

/** The codec refuses a type with a field that Jackson would drop, and accepts the remedies. */
class LostFieldsTest {
  /**
   * Returns what Kotlin compiles {@code @JvmRecord data class Account(private val cents: Long)} to:
   * a record without an accessor. Java cannot declare that, so AssertJ's Byte Buddy generates it.
   */
  private static Record kotlinAccount(AnnotationDescription... onField) throws Exception {
    return (Record)
        new ByteBuddy()
            .makeRecord()
            .name("bank.Account")
            .defineRecordComponent("cents", long.class)
            .field(named("cents"))
            .annotateField(onField)
            .visit(new MemberRemoval().stripMethods(named("cents")))
            .make()
            .load(LostFieldsTest.class.getClassLoader())
            .getLoaded()
            .getConstructor(long.class)
            .newInstance(500);
  }

  private static void assertRefused(Class<?> type, String field) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.of(type, Void.class))
        .withMessageContaining(field);
  }

  @SuppressWarnings("unchecked")
  private static <T> void assertArrives(T value) {
    Class<T> type = (Class<T>) value.getClass();
    UnreadableClasses.check(type);
    RequestCodec<T, T> codec = JsonCodec.of(type, type);
    assertThat(
            codec.send(value, bytes -> completedFuture(codec.execute(bytes, same -> same))).join())
        .usingRecursiveComparison()
        .isEqualTo(value);
  }

  @Test
  void refusesAPrivatePropertyOfKotlin() throws Exception {
    Record account = kotlinAccount();
    assertRefused(account.getClass(), "Account.cents");
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.snapshot(account));
    assertArrives(kotlinAccount(AnnotationDescription.Builder.ofType(JsonProperty.class).build()));
  }

  @Test
  void refusesAComponentThatOnlyGoesOneWay() {
    record Register(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String password) {}
    record User(@JsonProperty(access = JsonProperty.Access.READ_ONLY) long id) {}
    record Both(@JsonProperty(access = JsonProperty.Access.READ_WRITE) long id) {}
    assertRefused(Register.class, "Register.password");
    assertRefused(User.class, "User.id");
    assertArrives(new Both(7));
  }

  static class Entity {
    long version;
  }

  static final class Seat extends Entity {
    @JsonProperty String name;
  }

  /** Jackson does not take {@code cents()} for a getter, because this class is no record. */
  static final class Price {
    private final long cents;

    @JsonCreator
    Price(@JsonProperty("cents") long cents) {
      this.cents = cents;
    }

    public long cents() {
      return cents;
    }
  }

  @Test
  void refusesAnAnnotatedClassThatLeavesAFieldOut() {
    record Offer(List<Price> prices) {}
    assertRefused(Seat.class, "Seat.version");
    assertRefused(Offer.class, "Price.cents");
  }

  /** Jackson does not derive the name {@code xCoord} from this getter. */
  static final class Point {
    private final int xCoord;

    @JsonCreator
    Point(@JsonProperty("xCoord") int x) {
      xCoord = x;
    }

    @JsonProperty
    public int getXCoord() {
      return xCoord;
    }
  }

  /** The setter has the same irregular name as the getter. */
  static final class Document {
    @JsonProperty String title;
    private String eTag;

    public String getETag() {
      return eTag;
    }

    public void setETag(String value) {
      eTag = value;
    }
  }

  static final class Receipt {
    private long id;

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public long getId() {
      return id;
    }
  }

  @Test
  void refusesAGetterWhoseValueJacksonDoesNotReadBack() {
    assertRefused(Point.class, "Point.xCoord");
    assertRefused(Receipt.class, "Receipt.id");
    Document document = new Document();
    document.setETag("v1");
    assertArrives(document);
  }

  static final class Article {
    public final List<String> tags = new ArrayList<>();
    private final String userId;

    @JsonCreator
    Article(@JsonProperty("user_id") String author) {
      userId = author;
    }

    public String getUserId() {
      return userId;
    }
  }

  @Test
  void restoresFinalFieldsThatTheCreatorDoesNotSet() {
    Article article = new Article("ann");
    article.tags.add("news");
    assertArrives(article);
  }

  static final class Order {
    public int open;
    @JsonProperty int annotated;
    @JsonIgnore int ignored;
    transient int cached;
    private final long cents;
    private final boolean paid;
    private final String user;

    @JsonCreator
    Order(
        @JsonProperty("cents") long cents,
        @JsonProperty("paid") boolean paid,
        @JsonProperty("user") String user) {
      this.cents = cents;
      this.paid = paid;
      this.user = user;
    }

    public long getCents() {
      return cents;
    }

    public boolean isPaid() {
      return paid;
    }

    @JsonProperty
    String user() {
      return user;
    }
  }

  @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
  static final class Detected {
    int count;
  }

  static final class Code {
    private final String value;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Code(String value) {
      this.value = value;
    }

    @JsonValue
    String text() {
      return value;
    }
  }

  @Test
  void acceptsFieldsThatAreWrittenOrLeftOutOnPurpose() {
    Order order = new Order(500, true, "ann");
    order.open = 1;
    order.annotated = 2;
    assertArrives(order);
    Detected detected = new Detected();
    detected.count = 3;
    assertArrives(detected);
    assertArrives(new Code("A1"));
  }
}
