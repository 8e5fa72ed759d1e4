services:
  zoo1: { volumes: [log1:/datalog] }
  zoo2: { volumes: [log2:/datalog] }
  zoo3: { volumes: [log3:/datalog] }

volumes:
  log1:
  log2:
  log3:
