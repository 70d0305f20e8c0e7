package dev.funes.amqp.v1.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.amqp.v1.link.LinkCredit.AwaitReturn;
import dev.funes.amqp.v1.link.LinkCredit.Demand;
import dev.funes.amqp.v1.link.LinkCredit.Drain;
import dev.funes.amqp.v1.link.LinkCredit.Grant;
import dev.funes.amqp.v1.link.LinkCredit.Rest;
import dev.funes.amqp.v1.link.LinkCredit.Step;
import dev.funes.amqp.v1.link.LinkCredit.Trim;
import dev.funes.amqp.v1.link.LinkCredit.Withdraw;
import org.junit.jupiter.api.Test;

class LinkCreditTest {
  private static final int ROOM = 10;

  private final LinkCredit credit = new LinkCredit();

  @Test
  void creditIsGrantedOnceAndWithinTheRoom() {
    assertThat(next(4, 0)).isEqualTo(new Grant(4));
    credit.arrived(false);
    assertThat(next(4, 1)).isEqualTo(new Rest());
    assertThat(next(100, 0)).isEqualTo(new Grant(ROOM - 3));
  }

  @Test
  void loweredCreditIsWithdrawnBeforeMessagesReturnAndNothingOvertakesThem() {
    next(4, 0);
    credit.arrived(false);

    assertThat(next(0, 1)).isEqualTo(new Withdraw());
    credit.withdrawn();
    assertThat(next(0, 1)).isEqualTo(new Trim(0));
    assertThat(credit.next(new Demand(4, false, 0, ROOM), true)).isEqualTo(new AwaitReturn());
    assertThat(next(4, 0)).isEqualTo(new Grant(4));
  }

  @Test
  void theMessagesOfAStreamAreNeverGivenBack() {
    credit.arrived(true);

    assertThat(next(0, 1)).isEqualTo(new Rest());
  }

  @Test
  void aDrainWaitsForTheWithdrawalAndForUnsentMessages() {
    next(4, 0);

    assertThat(credit.next(new Demand(4, true, 0, ROOM), false)).isEqualTo(new Withdraw());
    credit.withdrawn();
    assertThat(credit.next(new Demand(4, true, 1, ROOM), false)).isEqualTo(new Rest());
    assertThat(credit.next(new Demand(3, true, 0, ROOM), false)).isEqualTo(new Drain(3));
  }

  private Step next(int ofClient, int unsent) {
    return credit.next(new Demand(ofClient, false, unsent, ROOM), false);
  }
}
