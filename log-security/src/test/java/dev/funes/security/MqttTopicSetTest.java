package dev.funes.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MqttTopicSetTest {
  private static final MqttTopicSet SHOP = set(List.of("shop/#"), "shop/secret/#");

  @Test
  void aDeniedFilterWins() {
    assertThat(List.of("shop", "shop/a")).allMatch(SHOP::contains);
    assertThat(List.of("bank/a", "shop/secret/a")).noneMatch(SHOP::contains);
  }

  @Test
  void aNarrowerFilterOrANewDenialLosesTopics() {
    assertThat(set(List.of("#"), "shop/secret/#", "bank/#").containsAll(SHOP)).isTrue();
    assertThat(set(List.of("shop/+"), "shop/secret/#").containsAll(SHOP)).isFalse();
    assertThat(set(List.of("shop/#"), "shop/a").containsAll(SHOP)).isFalse();
    assertThat(SHOP.containsAll(MqttTopicSet.EMPTY)).isTrue();
  }

  @Test
  void aUnionKeepsOnlyTheDenialsOfBoth() {
    MqttTopicSet union = SHOP.union(set(List.of("shop/+", "bank/#"), "shop/a", "bank/vault"));

    assertThat(List.of("shop/a", "bank/a", "shop/secret")).allMatch(union::contains);
    assertThat(List.of("bank/vault", "other")).noneMatch(union::contains);
    assertThat(SHOP.union(SHOP)).isEqualTo(SHOP);
    assertThat(MqttTopicSet.EMPTY.union(SHOP)).isEqualTo(SHOP);
  }

  private static MqttTopicSet set(List<String> allowed, String... denied) {
    return new MqttTopicSet(allowed, List.of(denied));
  }
}
