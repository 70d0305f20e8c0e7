package dev.funes.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class ExchangeChangeRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  @Test
  void assessesChangesWithoutMakingThem() {
    Api api = new Api(TestHttp.of(CLUSTER, 1));
    api.topic("t", 3);
    api.commit("g", "t", 1);
    api.post("/exchanges", "{'name':'dlx','type':'fanout'}");
    api.post("/queues", "{'name':'work','deadLetters':'exchange:dlx'}");

    var impact =
        api.post(
            "/impact",
            "{'changes':[{'action':'delete-exchange','name':'dlx'},{'action':'trim-topic','name':'t','before':[{'partition':0,'offset':2}]}]}");

    assertThat(Api.rows(impact.get("losses"), "cause", "records")).containsExactly("trim 2");
    assertThat(Api.rows(impact.at("/losses/0/unread"), "records")).containsExactly("1");
    assertThat(Api.rows(impact.get("references"), "relation")).containsExactly("dead-letters");
    api.assertProblems(
        """
        DELETE /topics/exchange.dlx | 400 INVALID_ARGUMENT force
        POST /impact {'changes':[]} | 400 INVALID_ARGUMENT changes
        POST /impact {'changes':[{'action':'x','name':'t'}]} | 400 INVALID_ARGUMENT action
        POST /impact {'changes':[{'action':'delete-topic','name':'t','configs':{}}]} | 400 INVALID_ARGUMENT configs
        POST /impact {'changes':[{'action':'alter-topic','name':'t','configs':{'x':1}}]} | 400 INVALID_ARGUMENT configs
        POST /impact {'changes':[{'action':'delete-exchange','name':'t'}]} | 404 UNKNOWN_EXCHANGE
        """);
  }

  @Test
  void createsAndDeletesExchangesAndBindings() {
    Api api = new Api(TestHttp.of(CLUSTER, 1));
    String binding = "{'destinationType':'exchange','destination':'amq.fanout','routingKey':'2'}";

    api.post("/exchanges?vhost=v", "{'name':'a/b','type':'consistent-hash'}");
    assertThat(api.post("/exchanges/a%2Fb/bind?vhost=v", binding).get("changed").asBoolean())
        .isTrue();
    assertThat(api.post("/exchanges/a%2Fb/bind?vhost=v", binding).get("changed").asBoolean())
        .isFalse();
    assertThat(Api.row(api.get("/exchanges/a%2Fb?vhost=v"), "type", "durable", "bindingCount"))
        .isEqualTo("consistent-hash true 1");
    api.post("/exchanges/a%2Fb/unbind?vhost=v", binding);
    assertThat(api.get("/exchanges/a%2Fb?vhost=v").get("bindings")).isEmpty();
    api.delete("/exchanges/a%2Fb?vhost=v");

    api.assertProblems(
        """
        DELETE /exchanges/a%2Fb?vhost=v | 404 UNKNOWN_EXCHANGE
        POST /exchanges {} | 400 INVALID_ARGUMENT name
        POST /exchanges {'name':'x','type':'y'} | 400 INVALID_ARGUMENT type
        POST /exchanges/amq.direct/bind {'destination':'absent'} | 404 UNKNOWN_QUEUE
        POST /exchanges/amq.direct/bind {'destination':'q','arguments':{'a':null}} | 400 INVALID_ARGUMENT arguments.a
        """);
  }
}
