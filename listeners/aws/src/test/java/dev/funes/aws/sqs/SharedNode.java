package dev.funes.aws.sqs;

import dev.funes.server.testing.FunesCluster;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/** One node and one client that test classes share. */
public final class SharedNode implements BeforeAllCallback {
  private Running running;

  private record Running(FunesCluster cluster, Sqs sqs, ExtensionContext context)
      implements AutoCloseable {
    @Override
    public void close() {
      sqs.close();
      cluster.afterAll(context);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    ExtensionContext root = context.getRoot();
    ExtensionContext.Store store = root.getStore(ExtensionContext.Namespace.GLOBAL);
    if (store.get(Running.class) == null) {
      FunesCluster node = FunesCluster.ofNodes(1).withListener("aws");
      node.beforeAll(root);
      Sqs sqs =
          Sqs.open(
              "http://" + node.address("aws", 1),
              "test",
              "test",
              UrlConnectionHttpClient.builder());
      store.put(Running.class, new Running(node, sqs, root));
    }
    running = store.get(Running.class, Running.class);
  }

  public FunesCluster cluster() {
    return running.cluster();
  }

  Sqs sqs() {
    return running.sqs();
  }

  String address() {
    return cluster().address("aws", 1);
  }

  int polls() {
    return Sqs.polls(cluster());
  }
}
