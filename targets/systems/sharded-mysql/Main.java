import java.sql.*;
import java.util.*;

public class Main implements AutoCloseable {
  static final String[] accounts = "${accountNames}".split(",");
  static String[] shards;
  static boolean locksReads;
  final Map<String, Connection> connections = new HashMap<>();

  public static void main(String[] arguments) throws Exception {
    locksReads = Boolean.parseBoolean(arguments[0]);
    shards = arguments[1].split(",");
    Http.serve(words -> {
      try (var transaction = new Main()) {
        var answer = transaction.perform(words);
        for (var connection : transaction.connections.values()) connection.commit();
        return answer;
      }
    });
  }

  Object perform(String[] words) throws SQLException {
    switch (words[0]) {
      case "ready" -> {
        for (var account : accounts) ask(account, "insert ignore into t.registers values (?, ${initialBalance})");
      }
      case "read" -> {
        return ask(words[1], "select v from t.registers where k = ?");
      }
      case "write" -> ask(words[1], "insert into t.registers values (?, %1$d) on duplicate key update v = %1$d".formatted(Long.valueOf(words[2])));
      case "transfer" -> {
        // All lock in the order of the names: no shard could see a deadlock that spans two.
        var changes = new TreeMap<>(Map.of(words[1], -Long.parseLong(words[3]), words[2], Long.parseLong(words[3])));
        for (var change : changes.entrySet()) ask(change.getKey(), "update t.registers set v = v + " + change.getValue() + " where k = ?");
      }
      case "balances" -> {
        var balances = new StringJoiner(",", "{", "}");
        var query = "select v from t.registers where k = ?" + (locksReads ? " for share" : "");
        for (var account : accounts) balances.add("\"" + account + "\":" + ask(account, query));
        return balances;
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return true;
  }

  Object ask(String key, String text) throws SQLException {
    var shard = shards[Math.floorMod(key.hashCode(), shards.length)];
    if (!connections.containsKey(shard)) {
      connections.put(shard, DriverManager.getConnection("jdbc:mariadb://" + shard + "/?user=client&autocommit=false&connectTimeout=1500"));
    }
    try (var statement = connections.get(shard).prepareStatement(text)) {
      statement.setString(1, key);
      if (!statement.execute()) return null;
      var rows = statement.getResultSet();
      return rows.next() ? rows.getObject(1) : null;
    }
  }

  public void close() throws SQLException {
    for (var connection : connections.values()) connection.close();
  }
}
