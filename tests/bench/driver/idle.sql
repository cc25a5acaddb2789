SELECT 1;
\sleep 900 ms
