import org.apache.cassandra.cql3.QueryProcessor;
import org.apache.cassandra.db.ConsistencyLevel;
import org.apache.cassandra.service.*;

public class Main {
  static volatile boolean isUp;

  public static void main(String[] statements) throws Exception {
    Http.serve(words -> words[0].equals("ready") ? isUp : replicate(words[1]));
    CassandraDaemon.main(new String[0]);
    isUp = true;
    if (statements.length == 0) return;
    for (var statement : statements) QueryProcessor.process(statement, ConsistencyLevel.ONE);
    StorageService.instance.drain();
    System.exit(0);
  }

  static Object replicate(String key) {
    QueryProcessor.process("update t.registers set v = 1 where k = '" + key + "' if v != -1", ConsistencyLevel.ALL);
    return QueryProcessor.process("select v from t.registers where k = '" + key + "'", ConsistencyLevel.ALL).size() == 1;
  }
}
