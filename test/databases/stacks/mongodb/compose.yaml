# A replica set of three, which a job forms.
x-mongo: &mongo
  image: mongo:8
  command: --replSet shop --wiredTigerCacheSizeGB 0.25

services:
  mongo1: { <<: *mongo, volumes: [mongo1:/data/db] }
  mongo2: { <<: *mongo, volumes: [mongo2:/data/db] }
  mongo3: { <<: *mongo, volumes: [mongo3:/data/db] }
  setup:
    image: mongo:8
    restart: on-failure
    depends_on: [mongo1, mongo2, mongo3]
    environment:
      CONCERN: "1"
    command:
      - mongosh
      - --host=mongo1
      - --eval
      - |
        const members = [${MEMBERS:-1, 2, 3}].map((id) => ({ _id: id, host: 'mongo' + id }));
        try { rs.status() } catch { rs.initiate({ _id: 'shop', members, writeConcernMajorityJournalDefault: ${JOURNAL:-true}, settings: { electionTimeoutMillis: ${ELECTION_MS:-4000} } }) }
        while (!db.hello().isWritablePrimary) sleep(500);
        db.adminCommand({ setDefaultRWConcern: 1, defaultWriteConcern: { w: Number(process.env.CONCERN) || 'majority' } });

volumes:
  mongo1:
  mongo2:
  mongo3:
